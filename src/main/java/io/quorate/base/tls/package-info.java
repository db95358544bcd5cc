/** Reads certificates and private keys for every TLS connection of a node. Start at {@link io.quorate.base.tls.Pem}. */
@NullMarked
package io.quorate.base.tls;

import org.jspecify.annotations.NullMarked;
