@NullMarked
package io.quorate.consensus.audit;

import org.jspecify.annotations.NullMarked;
