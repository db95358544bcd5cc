/**
 * What connections to monitored servers and to MySQL backends have in common. Start at {@link
 * io.quorate.connector.SessionSetup}.
 */
@NullMarked
package io.quorate.connector;

import org.jspecify.annotations.NullMarked;
