/** Name lookups that an unresponsive DNS server cannot block. Start at {@link io.quorate.base.dns.NameLookups}. */
@NullMarked
package io.quorate.base.dns;

import org.jspecify.annotations.NullMarked;
