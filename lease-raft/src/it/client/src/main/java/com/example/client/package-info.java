/** An application that depends only on lease-client. */
@NullMarked
package com.example.client;

import org.jspecify.annotations.NullMarked;
