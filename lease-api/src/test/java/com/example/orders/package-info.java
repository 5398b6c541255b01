/** The example of docs/locks.md, which uses only the public API. */
@NullMarked
package com.example.orders;

import org.jspecify.annotations.NullMarked;
