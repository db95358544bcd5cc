/**
 * The entries of a server's record as tags: the view that the API shows, and the form in which log formats before 9 store them. No
 * decision reads this text.
 */
@NullMarked
package io.quorate.consensus.statemachine.tags;

import org.jspecify.annotations.NullMarked;
