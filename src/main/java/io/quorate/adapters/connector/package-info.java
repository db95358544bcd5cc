/**
 * Code shared by connections to monitored servers and to MySQL backends. Start at
 * {@link io.quorate.adapters.connector.SessionSetup}.
 */
@NullMarked
package io.quorate.adapters.connector;

import org.jspecify.annotations.NullMarked;
