/** Parses the bytes of a file into rows of named values. It knows no operation and no model. */
@NullMarked
package io.holdfast.checker.input.format;

import org.jspecify.annotations.NullMarked;
