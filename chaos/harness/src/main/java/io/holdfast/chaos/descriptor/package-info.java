/** Systems under test that a JSON file describes. */
@NullMarked
package io.holdfast.chaos.descriptor;

import org.jspecify.annotations.NullMarked;
