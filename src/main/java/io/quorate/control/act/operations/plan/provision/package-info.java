/** Plans that copy one server onto another. Start at {@link io.quorate.control.act.operations.plan.provision.Provisioning}. */
@NullMarked
package io.quorate.control.act.operations.plan.provision;

import org.jspecify.annotations.NullMarked;
