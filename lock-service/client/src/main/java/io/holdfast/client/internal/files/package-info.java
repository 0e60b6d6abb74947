/**
 * Token and PEM files, and the variables that name them. The peer and the command line use them
 * too.
 */
@NullMarked
package io.holdfast.client.internal.files;

import org.jspecify.annotations.NullMarked;
