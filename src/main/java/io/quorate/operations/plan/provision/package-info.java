/** Plans that copy one server onto another. Start at {@link io.quorate.operations.plan.provision.Provisioning}. */
@NullMarked
package io.quorate.operations.plan.provision;

import org.jspecify.annotations.NullMarked;
