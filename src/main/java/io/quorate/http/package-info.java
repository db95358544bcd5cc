/**
 * The HTTP interface: orchestrator's {@code /api/...}, {@code /api/v2/...} with its event stream, and the files of the
 * web UI. Handlers parse a request, query the read model or propose a change to the replicated log, and render the
 * result with the {@code service.api} package.
 *
 * <p>This package contains no domain rules and connects to no database or MySQL server. It calls the interfaces
 * {@link io.quorate.service.port.DiscoveryCommands}, {@link io.quorate.service.port.RecoveryCommands} and
 * {@link io.quorate.control.route.publishing.HostNames} instead.
 *
 * <p>Start with {@link io.quorate.http.server.ApiRoutes} and {@link io.quorate.http.routing.EndpointTable}.
 */
@NullMarked
package io.quorate.http;

import org.jspecify.annotations.NullMarked;
