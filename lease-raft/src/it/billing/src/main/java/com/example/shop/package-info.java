/** The billing job and the outbox of the manual. */
@NullMarked
package com.example.shop;

import org.jspecify.annotations.NullMarked;
