/**
 * Backups of the replicated state. A restore proposes ordinary changes, so it works on a running node in every log
 * mode. Start with {@link io.quorate.service.backup.Restore}.
 */
@NullMarked
package io.quorate.service.backup;

import org.jspecify.annotations.NullMarked;
