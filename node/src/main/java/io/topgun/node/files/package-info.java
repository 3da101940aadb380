/** Small files beside the store. */
@NullMarked
package io.topgun.node.files;

import org.jspecify.annotations.NullMarked;
