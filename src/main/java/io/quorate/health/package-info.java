/** Reports the state of clusters and nodes to people and to monitoring systems. */
@NullMarked
package io.quorate.health;

import org.jspecify.annotations.NullMarked;
