/** A service whose work survives a graceful shutdown. */
@NullMarked
package com.example.mail;

import org.jspecify.annotations.NullMarked;
