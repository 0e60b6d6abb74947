/**
 * HTML pages, SVG charts, JUnit XML and shell quoting for the checker, the harness and the
 * benchmarks. Internal.
 */
@NullMarked
package io.holdfast.pages;

import org.jspecify.annotations.NullMarked;
