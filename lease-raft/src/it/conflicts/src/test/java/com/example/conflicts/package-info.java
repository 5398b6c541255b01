/** Tests with library versions that another dependency forces on the application. */
@NullMarked
package com.example.conflicts;

import org.jspecify.annotations.NullMarked;
