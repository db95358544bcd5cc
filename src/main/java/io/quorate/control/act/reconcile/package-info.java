/**
 * Runs the background repairs that change servers outside a recovery: fences, repointing, rejoining and the like.
 * {@code control.act.reconcile.plan} decides and this package acts, in blocking code on
 * {@link io.quorate.base.concurrent.Tasks}, without Akka.
 *
 * <p>Read {@link io.quorate.control.act.reconcile.Reconciler} first.
 */
@NullMarked
package io.quorate.control.act.reconcile;

import org.jspecify.annotations.NullMarked;
