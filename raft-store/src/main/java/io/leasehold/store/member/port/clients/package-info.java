/** The client port, through which a member serves processes that are not members. */
@NullMarked
package io.leasehold.store.member.port.clients;

import org.jspecify.annotations.NullMarked;
