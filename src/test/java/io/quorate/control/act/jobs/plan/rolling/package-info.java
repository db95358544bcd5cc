@NullMarked
package io.quorate.control.act.jobs.plan.rolling;

import org.jspecify.annotations.NullMarked;
