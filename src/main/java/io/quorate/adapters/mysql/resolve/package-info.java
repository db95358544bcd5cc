/** Resolves host names and identifies the servers behind them. */
@NullMarked
package io.quorate.adapters.mysql.resolve;

import org.jspecify.annotations.NullMarked;
