/** Access to outside systems: database servers, key-value stores and hook processes. Adapters use no Akka. */
@NullMarked
package io.quorate.adapters;

import org.jspecify.annotations.NullMarked;
