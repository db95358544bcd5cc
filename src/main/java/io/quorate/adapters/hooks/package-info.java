/**
 * Runs the operator's hooks around a failure and its recovery. This package defines the values that hooks receive,
 * builds scripts that those values cannot inject code into, and supervises the processes.
 *
 * <p>It does not depend on diagnosis, plans or the audit log: its input is a
 * {@link io.quorate.adapters.hooks.HookContext} and its output is events. Every call that runs a hook blocks, so make
 * such calls on a blocking dispatcher.
 *
 * <p>Start at {@link io.quorate.adapters.hooks.HookRunner}.
 */
@NullMarked
package io.quorate.adapters.hooks;

import org.jspecify.annotations.NullMarked;
