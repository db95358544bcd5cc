@NullMarked
package io.quorate.app.command;

import org.jspecify.annotations.NullMarked;
