/** What a small write costs where its entry is large. */
@NullMarked
package io.topgun.loadtests.large;

import org.jspecify.annotations.NullMarked;
