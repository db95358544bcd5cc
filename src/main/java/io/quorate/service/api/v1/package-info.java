/**
 * The JSON documents of API v1, with the fields and field order that clients of orchestrator and ham4db expect. These
 * classes only render values: they use no HTTP, actors or clock. Start with
 * {@link io.quorate.service.api.v1.InstanceJson}.
 */
@NullMarked
package io.quorate.service.api.v1;

import org.jspecify.annotations.NullMarked;
