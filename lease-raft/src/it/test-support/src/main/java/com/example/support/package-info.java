/** Test fixtures shared by the example applications. */
@NullMarked
package com.example.support;

import org.jspecify.annotations.NullMarked;
