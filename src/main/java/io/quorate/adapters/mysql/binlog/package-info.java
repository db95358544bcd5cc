/**
 * Decodes the events that {@link io.quorate.adapters.mysql.BinaryLogs#replay} fetches.
 * {@link io.quorate.adapters.mysql.binlog.BinlogCopy} saves transactions unchanged, and
 * {@link io.quorate.adapters.mysql.binlog.TransactionScriptCollector} converts them to statements that another server
 * can execute.
 */
@NullMarked
package io.quorate.adapters.mysql.binlog;

import org.jspecify.annotations.NullMarked;
