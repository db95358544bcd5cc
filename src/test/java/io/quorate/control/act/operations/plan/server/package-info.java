@NullMarked
package io.quorate.control.act.operations.plan.server;

import org.jspecify.annotations.NullMarked;
