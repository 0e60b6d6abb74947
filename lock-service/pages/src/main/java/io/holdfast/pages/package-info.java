/**
 * HTML pages, SVG charts and JUnit XML for the checker, the harness and the benchmarks. Internal.
 */
@NullMarked
package io.holdfast.pages;

import org.jspecify.annotations.NullMarked;
