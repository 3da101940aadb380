package io.topgun.node;

import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.PropagationMode;
import net.jqwik.api.lifecycle.PropertyAttributes;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;

/**
 * For a class of costly properties: {@code ./topgun test} makes a quarter of their tries, each time other ones. Not for those
 * with a fixed seed, nor those that must cover a case or find a planted bug.
 */
public final class Sampled implements AroundPropertyHook {
    private static final int ONE_IN = System.getenv("TOPGUN_TEST_SAMPLED") == null ? 1 : 4;

    @Override
    public PropagationMode propagateTo() {
        return PropagationMode.DIRECT_DESCENDANTS;
    }

    @Override
    public PropertyExecutionResult aroundProperty(PropertyLifecycleContext context, PropertyExecutor property) {
        PropertyAttributes attributes = context.attributes();
        attributes.tries().ifPresent(tries -> attributes.setTries(Math.ceilDiv(tries, ONE_IN)));
        return property.execute();
    }
}
