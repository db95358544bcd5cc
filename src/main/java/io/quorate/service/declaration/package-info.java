/**
 * Applies and exports the file that declares aliases, policies, promotion rules and tags. The node parses the file, so
 * that the client needs no YAML library and every API user gets errors with line numbers. Start with
 * {@code Declarations}.
 */
@NullMarked
package io.quorate.service.declaration;

import org.jspecify.annotations.NullMarked;
