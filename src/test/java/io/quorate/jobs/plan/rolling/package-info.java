@NullMarked
package io.quorate.jobs.plan.rolling;

import org.jspecify.annotations.NullMarked;
