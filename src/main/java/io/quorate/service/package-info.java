/** Use cases shared by every interface, free of HTTP types. */
@NullMarked
package io.quorate.service;

import org.jspecify.annotations.NullMarked;
