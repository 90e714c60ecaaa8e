package data

import (
	"math"
)

// Parameters of the model of commits, taken from real ones. Ranks count from 0: the most popular
// project, and the most active user.
const (
	popularHead  = 5   // 2^5 projects are about equally popular
	activeHead   = 6   // 2^6 users own about the same number of projects
	nearHead     = 2   // people within a distance of 2^2 are about equally likely to work together
	linuxRank    = 100 // rank of the project that Linus owns
	otherPerson  = 8   // one in n commits is committed by the project's owner
	unknownParts = 100 // there is one unknown id for every 100 known ones
)

// model decides who commits to what. Each project has an owner and a team. The owners are drawn so
// that a few users own very many projects. All users have places on a ring, which have nothing to
// do with how active they are, and a team consists of people who live near the owner. Each commit
// belongs to a project, drawn by rank, and comes from a member of its team, most often from the
// owner.
type model struct {
	Options
	commits, owners, members stream
	userNames, projectNames  stream

	popular law   // draws the rank of a commit's project
	active  law   // draws the rank of a project's owner
	near    law   // draws the distance of a member from the owner
	teams   []law // draw the number of a member, by the octave of the project's rank

	places     scatter // of users by rank
	userIDs    scatter // by place
	projectIDs scatter // by rank
	unknown    uint64  // a commit names unknown ids if 63 random bits are below this
}

// newModel returns the model for options that have been checked.
func newModel(o Options) *model {
	m := &model{Options: o}
	for i, s := range []*stream{&m.commits, &m.owners, &m.members, &m.userNames, &m.projectNames} {
		*s = newStream(o.Seed, uint8(i))
	}
	users, projects := uint64(o.Users), uint64(o.Projects)
	m.popular, m.active, m.near = newLaw(projects, popularHead), newLaw(users, activeHead), newLaw(users/2, nearHead)
	for octave := range m.popular.octaves {
		m.teams = append(m.teams, newLaw(m.team(octave), 0))
	}
	m.places = newScatter(users, 0, 0)
	m.userIDs = newScatter(users, m.owner(m.linux()), Linus)
	m.projectIDs = newScatter(projects, 0, projects/3)
	m.unknown = uint64(o.Unknown * (1 << 63))
	return m
}

// linux returns the rank of the project that Linus owns.
func (m *model) linux() uint64 { return min(linuxRank, uint64(m.Projects)-1) }

// commit returns row i of commits.sor.
func (m *model) commit(i int) (pid, author, committer int64) {
	r := m.commits.at(uint64(i))
	project := m.popular.draw(&r)
	member := m.teams[m.popular.octave(project)].draw(&r)
	if i == 0 { // Linus is an author, however few commits there are
		project, member = m.linux(), 0
	}
	owner := m.owner(project)
	p, a := m.projectIDs.of(project), m.userIDs.of(m.member(project, owner, member))
	c := a
	if member != 0 && r.below(otherPerson) == 0 {
		c = m.userIDs.of(owner)
	}
	if i > 0 && r.next()>>1 < m.unknown {
		p, a, c = m.lose(r.below(3), p, a, c)
	}
	return m.id(p), m.id(a), m.id(c)
}

// team returns the number of people who work on a project of an octave: about the square root of
// its commits.
func (m *model) team(octave uint64) uint64 {
	commits := uint64(m.Commits) / m.popular.octaves >> (popularHead + octave)
	return 1 + uint64(math.Sqrt(float64(commits)))
}

// owner returns the place of a project's owner.
func (m *model) owner(project uint64) uint64 {
	r := m.owners.at(project)
	return m.places.of(m.active.draw(&r))
}

// member returns the place of a member of a project's team. Number 0 is the owner.
func (m *model) member(project, owner, member uint64) uint64 {
	if member == 0 {
		return owner
	}
	r := m.members.at(project<<32 | member)
	users := uint64(m.Users)
	distance := 1 + m.near.draw(&r)
	if r.below(2) == 0 {
		distance = users - distance
	}
	return (owner + distance) % users
}

// lose replaces the project, the author or both by ids that are higher than those in the files. If
// the committer is the author, they stay the same person.
func (m *model) lose(what, project, author, committer uint64) (p, a, c uint64) {
	p, a, c = project, author, committer
	if what != 0 {
		p = uint64(m.Projects) + project%(uint64(m.Projects)/unknownParts+1)
	}
	if what != 1 {
		a = uint64(m.Users) + author%(uint64(m.Users)/unknownParts+1)
		if committer == author {
			c = a
		}
	}
	return p, a, c
}

// id returns the id in the files for the user or the project with this number. The odd factor gives
// different numbers different ids. Only a number far beyond those of any file could get the id of
// Linus.
func (m *model) id(number uint64) int64 {
	if !m.Sparse || number == Linus {
		return int64(number)
	}
	return int64(number * 0xd1342543de82ef95)
}

// Names are made of syllables: a consonant and a vowel.
const (
	consonants = "bdfghjklmnprstvz"
	vowels     = "aeio"
)

// appendUserName appends the name of user i: two words.
func (m *model) appendUserName(b []byte, i int) []byte {
	if i == Linus {
		return append(b, "Linus Torvalds"...)
	}
	r := m.userNames.at(uint64(i))
	bits := r.next()
	b = appendWord(b, bits, 2+bits>>63)
	b = append(b, ' ')
	return appendWord(b, bits>>18, 3+bits>>62&1)
}

// appendProjectName appends the name of project i: a word, a slash and a word, as on sites that
// host projects.
func (m *model) appendProjectName(b []byte, i int) []byte {
	if uint64(i) == m.projectIDs.of(m.linux()) {
		return append(b, "torvalds/linux"...)
	}
	r := m.projectNames.at(uint64(i))
	bits := r.next()
	b = appendWord(b, bits, 2+bits>>63)
	b = append(b, '/')
	return appendWord(b, bits>>18, 3+bits>>61&3)
}

// appendWord appends a word of n syllables. Each takes six bits.
func appendWord(b []byte, bits, n uint64) []byte {
	for range n {
		b = append(b, consonants[bits&15], vowels[bits>>4&3])
		bits >>= 6
	}
	return b
}
