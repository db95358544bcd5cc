/** The configuration and the observed state of the proxies in front of a cluster. */
@NullMarked
package io.quorate.model.proxies;

import org.jspecify.annotations.NullMarked;
