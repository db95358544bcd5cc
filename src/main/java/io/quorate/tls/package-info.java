/** Reads certificates and private keys for every TLS connection of a node. Start at {@link io.quorate.tls.Pem}. */
@NullMarked
package io.quorate.tls;

import org.jspecify.annotations.NullMarked;
