/**
 * Checks between the flush and the commit of a JPA transaction in Spring, for fenced transactions
 * and for those of aborted tasks. Requires spring-tx, but neither spring-orm nor Hibernate.
 */
@NullMarked
package io.leasehold.internal.jpa;

import org.jspecify.annotations.NullMarked;
