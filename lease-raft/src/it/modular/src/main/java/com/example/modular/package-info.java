/** Leasehold in a named module. */
@NullMarked
package com.example.modular;

import org.jspecify.annotations.NullMarked;
