/** What one user of an application costs where there are many, each with data of their own. */
@NullMarked
package io.topgun.loadtests.users;

import org.jspecify.annotations.NullMarked;
