/** Text on the command line: durations, and secrets in output. */
@NullMarked
package io.holdfast.cli.text;

import org.jspecify.annotations.NullMarked;
