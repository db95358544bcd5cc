/**
 * MXBeans for the node, Raft and each cluster, and the optional remote connector. All types are JMX open types, so a
 * client needs no Quorate class. Operations call the service layer and hold no logic of their own.
 *
 * <p>Read {@link io.quorate.jmx.JmxAgent} first.
 */
@NullMarked
package io.quorate.jmx;

import org.jspecify.annotations.NullMarked;
