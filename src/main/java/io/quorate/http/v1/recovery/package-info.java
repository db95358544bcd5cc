/** API v1 routes for analysis, recoveries and takeovers. */
@NullMarked
package io.quorate.http.v1.recovery;

import org.jspecify.annotations.NullMarked;
