package io.quorate.service.api.v2;

import java.time.Instant;
import java.util.List;
import java.util.Map;

@ApiDoc("What a restore changed, or would change in a dry run. Counts are by kind of entry.")
public record RestoreDocument(
        @ApiDoc("When the backup was taken.") Instant takenAt,
        @ApiDoc("Entries written from the backup.") Map<String, Integer> restored,

        @ApiDoc("Entries removed because the backup lacks them; only with the 'replace' option.")
        Map<String, Integer> removed,

        @ApiDoc("Entries that differ from the backup and were left as they are.")
        Map<String, Integer> kept,

        @ApiDoc("What was not restored, and what to check.") List<String> warnings,

        @ApiDoc("False if an entry that a restore normally writes could not be written.")
        boolean isComplete) {}
