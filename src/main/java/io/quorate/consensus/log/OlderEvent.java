package io.quorate.consensus.log;

/**
 * An event that a journal in a format before 10 must store without the fields of that format. It is read back as the plain event.
 *
 * @param event a {@link Change} or a {@link RequestedChange}
 */
record OlderEvent(Object event, int format) {}
