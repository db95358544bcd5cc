/**
 * Starts small, disposable MySQL and MariaDB servers, alone or as replication topologies, for the demo, integration
 * tests and benchmarks. Binaries come from Maven artifacts or from {@code bin/fetch-servers}. Nothing is installed on
 * the system, and no process or server directory is left behind.
 *
 * <p>The package never touches a server that it did not start, listens only on loopback or in its own network
 * namespaces, and does not depend on probing, analysis or recovery.
 *
 * <p>Read {@link io.quorate.demo.sandbox.Sandbox} first.
 */
@NullMarked
package io.quorate.demo.sandbox;

import org.jspecify.annotations.NullMarked;
