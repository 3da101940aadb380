/** The end of an outage: many clients deliver at once what they wrote offline, and others go on with their work. */
@NullMarked
package io.topgun.loadtests.backlogs;

import org.jspecify.annotations.NullMarked;
