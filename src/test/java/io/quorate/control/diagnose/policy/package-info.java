@NullMarked
package io.quorate.control.diagnose.policy;

import org.jspecify.annotations.NullMarked;
