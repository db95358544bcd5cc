/**
 * Injects failures into real servers while an application writes and three Quorate nodes, each a process, monitor them.
 * The failures follow one another on the same servers, which are repaired after each failure.
 *
 * <p>These are black-box tests. They query the nodes over HTTP, and check the state of the servers and the rows
 * acknowledged to the application.
 *
 * <p>Read {@link io.quorate.app.soak.Soak} first, then {@link io.quorate.app.soak.SoakEnvironment}.
 */
@NullMarked
package io.quorate.app.soak;

import org.jspecify.annotations.NullMarked;
