/** Tests with the oldest supported version of each dependency. */
@NullMarked
package com.example.oldest;

import org.jspecify.annotations.NullMarked;
