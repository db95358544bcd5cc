package io.quorate.adapters.mysql;

/**
 * One file of a server's binary log.
 *
 * @param name the file name as the server lists it, without a directory
 * @param bytes the file's size when it was listed
 */
public record BinaryLogFile(String name, long bytes) {}
