/** Relays an SQL outbox to Kafka, and consumes its events. */
@NullMarked
package com.example.events;

import org.jspecify.annotations.NullMarked;
