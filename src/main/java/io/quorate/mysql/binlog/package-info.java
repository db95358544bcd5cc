/**
 * Decodes the events that {@link io.quorate.mysql.BinaryLogs#replay} fetches.
 * {@link io.quorate.mysql.binlog.BinlogCopy} saves transactions unchanged, and
 * {@link io.quorate.mysql.binlog.TransactionScriptCollector} converts them to statements that another server can execute.
 */
@NullMarked
package io.quorate.mysql.binlog;

import org.jspecify.annotations.NullMarked;
