/** The parts that a node cannot do without. */
@NullMarked
package io.topgun.node.vitals;

import org.jspecify.annotations.NullMarked;
