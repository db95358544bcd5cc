package io.quorate.model;

import io.quorate.model.gtid.GtidSet;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * One transaction as SQL that another server can execute.
 *
 * @param gtid exactly one
 * @param committedAt the commit time
 * @param coordinates the start of the transaction in the binary log
 * @param statements in order and without semicolons; a statement may be preceded by comment lines
 * @param conversionError why the transaction cannot be expressed as SQL, in which case there are no statements
 */
public record TransactionScript(
        GtidSet gtid,
        Instant committedAt,
        BinlogCoordinates coordinates,
        List<String> statements,
        Optional<String> conversionError) {

    public TransactionScript {
        statements = List.copyOf(statements);
    }
}
