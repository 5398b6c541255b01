/** Fenced transactions with Spring Data JPA. */
@NullMarked
package com.example.billing;

import org.jspecify.annotations.NullMarked;
