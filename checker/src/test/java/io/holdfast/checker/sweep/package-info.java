/** The shortcuts for locks against the second definitions of the models. */
@NullMarked
package io.holdfast.checker.sweep;

import org.jspecify.annotations.NullMarked;
